"""Connections to PostgreSQL. psycopg2 is imported late: that takes 0.1 s, and most commands need no database."""

import contextlib
from collections.abc import Iterator
from typing import Any

from ha_mail import Problem

# Without it, a server that has lost power keeps its client waiting for 15 minutes.
TCP_TIMEOUT_MILLISECONDS = 3000


class DatabaseError(Problem):
    """The database did not answer, or refused. The message is its own, on one line; ``__cause__`` is psycopg2's."""


@contextlib.contextmanager
def errors() -> Iterator[None]:
    """Turn psycopg2's errors into :class:`DatabaseError`."""
    import psycopg2  # noqa: PLC0415

    try:
        yield
    except psycopg2.Error as error:
        raise DatabaseError(" ".join(str(error).split())) from error


def connect(autocommit: bool = True, **parameters: Any) -> Any:
    """Open a connection. The parameters are libpq's, such as ``service``, or a whole ``dsn``.

    :raises DatabaseError: no server accepts it
    """
    import psycopg2  # noqa: PLC0415

    with errors():
        connection = psycopg2.connect(**{"tcp_user_timeout": TCP_TIMEOUT_MILLISECONDS, **parameters})
        connection.autocommit = autocommit
    return connection


class Session:
    """One connection in autocommit mode. It opens on demand, and closes after any error. Not for several threads."""

    def __init__(self, **parameters: Any) -> None:
        self._parameters = parameters
        self._connection: Any = None

    def __enter__(self) -> "Session":
        return self

    def __exit__(self, *_error: object) -> None:
        self.close()

    def rows(self, statement: str, *values: object) -> list[Any]:
        """Run a statement once.

        :raises DatabaseError: it failed, or its result is unknown
        """
        try:
            self._connection = self._connection or connect(**self._parameters)
            with errors(), self._connection.cursor() as cursor:
                cursor.execute(statement, values or None)
                return list(cursor.fetchall()) if cursor.description is not None else []
        except BaseException:
            self.close()
            raise

    def close(self) -> None:
        """The next statement connects again."""
        connection, self._connection = self._connection, None
        if connection:
            connection.close()
