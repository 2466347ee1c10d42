"""The command `strata-link`: gives the program the name of another server, for suites that start that one.

The package does not install these names itself, because pip would overwrite a real program in the same folder."""

import argparse
import pathlib
import shutil
import sys
import sysconfig

from .program import server_program

NAMES = ("minio", "azurite", "azurite-blob", "fake-gcs-server")


def make_link(link: pathlib.Path) -> None:
    program = pathlib.Path(server_program()).resolve(strict=True)
    before = shutil.which(link.name)
    if link.resolve() != program:
        link.parent.mkdir(parents=True, exist_ok=True)
        link.symlink_to(program)
    print(link)
    found = shutil.which(link.name)
    if found is None or pathlib.Path(found).resolve() != program:
        print(f"strata-link: to use it, put {link.parent} first in PATH", file=sys.stderr)
    elif before not in (None, found):
        print(f"strata-link: it hides {before}", file=sys.stderr)


def main() -> None:
    parser = argparse.ArgumentParser("strata-link", description="Make commands that start Strata under other names.")
    parser.add_argument("names", nargs="+", choices=NAMES)
    parser.add_argument("--into", type=pathlib.Path, default=sysconfig.get_path("scripts"), metavar="DIR",
                        help="the folder for the links (default: %(default)s)")
    arguments = parser.parse_args()
    for name in arguments.names:
        try:
            make_link(arguments.into / name)
        except OSError as error:
            sys.exit(f"strata-link: cannot make {arguments.into / name}: {error.strerror}; "
                     "name another folder with --into")


if __name__ == "__main__":
    main()
