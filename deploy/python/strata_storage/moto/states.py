"""Data that is loaded once, and with which every mock_aws begins."""

import contextlib
from collections.abc import Iterator

from strata_storage import prepared
from strata_storage.moto import backends
from strata_storage.moto.fallback import own_features
from strata_storage.moto.mock import SubstituteMock


@contextlib.contextmanager
def prepared_state(source: prepared.Source) -> Iterator[None]:
    """In this block, a mock returns to the source's data where it would erase all. source: a function, which is called
    once under a mock with the emulator, or a file from `strata state save --to`. Blocks may nest.

    moto's own services are not in a state, so the function may not call them."""
    emulator, services = backends.emulator(), backends.strata_services()
    own_features.use("saved states")
    mock = SubstituteMock({"core": {"service_whitelist": services}})  # the data may have moto's bucket names
    mock.start()
    try:
        name = prepared.load(emulator, source)
    except backends.ServiceNotAvailable as error:
        raise backends.ServiceNotAvailable(
            f"a prepared state has only {', '.join(services)}: set up moto's own services in each test") from error
    finally:
        mock.stop(remove_data=False)
    outer, emulator.reset_state = emulator.reset_state, name
    try:
        yield
    finally:
        emulator.reset_state = outer
        emulator.states.remove(name)
