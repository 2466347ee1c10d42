"""The listings of every API, in one form for paging_test.py."""
