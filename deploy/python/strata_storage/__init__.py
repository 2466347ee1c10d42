"""Strata's program, a server to start from Python, an emulator of three clouds for tests, and pytest fixtures
(strata_storage.fixtures)."""

from strata_storage.control import RealCloudError, StrataError
from strata_storage.cost import Bill
from strata_storage.crash import CrashFailure, CrashResult, crash_test
from strata_storage.emulator import Emulator
from strata_storage.events import Event
from strata_storage.faults import Fault
from strata_storage.journal import LostRecords, Request
from strata_storage.server import Server

__all__ = ["Bill", "CrashFailure", "CrashResult", "Emulator", "Event", "Fault", "LostRecords", "RealCloudError",
           "Request", "Server", "StrataError", "crash_test"]
