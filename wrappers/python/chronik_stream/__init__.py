"""Chronik, a Kafka-compatible broker, as a server for tests. The package includes everything that it needs to run."""

from .server import Chronik, ChronikError, ChronikWarning

__all__ = ["Chronik", "ChronikError", "ChronikWarning"]
