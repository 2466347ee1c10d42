"""Compares the tables of parameters with the clouds' descriptions of their APIs, and with a running server."""
