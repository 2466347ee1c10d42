#!/usr/bin/env bash
# package_of.sh FILE: the Debian package that has the file, or nothing. dpkg knows it under one of its paths, with or
# without /usr.
real=$(readlink -f "$1")
dpkg-query -S "$real" "${real#/usr}" 2>/dev/null | grep -v '^diversion' | sed 's/[:,].*//;q'
