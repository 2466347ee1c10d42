"""./dev check-release: every check that a release needs."""
