"""The part of `pytest --strata-moto` that runs a test again on moto. See docs/internals/moto-fallback.md."""
