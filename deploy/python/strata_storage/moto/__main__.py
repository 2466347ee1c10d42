"""python -m strata_storage.moto: the program moto_server."""

from strata_storage.moto.server import main

main()
