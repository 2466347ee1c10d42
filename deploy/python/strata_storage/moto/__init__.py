"""moto's mock_aws and ThreadedMotoServer on one Strata server for the whole process, which emulator() returns."""

from strata_storage.moto.backends import DEFAULT_ACCOUNT_ID, ServiceNotAvailable, emulator
from strata_storage.moto.mock import MockAWS, mock_aws
from strata_storage.moto.needs import NeedsMoto
from strata_storage.moto.server import ThreadedMotoServer
from strata_storage.moto.states import prepared_state

__all__ = ["DEFAULT_ACCOUNT_ID", "MockAWS", "NeedsMoto", "ServiceNotAvailable", "ThreadedMotoServer", "emulator",
           "mock_aws", "prepared_state"]
