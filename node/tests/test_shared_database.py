"""ha_mail.database, with a stand-in for psycopg2."""

import contextlib
import sys

import pytest

from ha_mail import database


class Driver:
    """The module. Each statement takes the next of ``results``: rows, None for no result set, or an exception."""

    class Error(Exception):
        pass

    def __init__(self):
        self.connections, self.results, self.executed, self.is_down = [], [], [], False

    def connect(self, **parameters):
        if self.is_down:
            raise self.Error("connection refused\n\tIs the server running?\n")
        self.connections.append(Connection(self, parameters))
        return self.connections[-1]


class Connection:
    """Also its own cursor."""

    def __init__(self, driver, parameters):
        self.driver, self.parameters = driver, parameters
        self.autocommit, self.closed, self.description, self.rows = False, False, None, None

    def cursor(self):
        return contextlib.nullcontext(self)

    def execute(self, statement, values):
        assert not self.closed
        self.driver.executed.append(statement if values is None else statement % values)
        self.rows = self.driver.results.pop(0)
        if isinstance(self.rows, BaseException):
            raise self.rows
        self.description = None if self.rows is None else ("column",)

    def fetchall(self):
        if self.rows is None:
            raise Driver.Error("no results to fetch")
        return self.rows

    def close(self):
        self.closed = True


@pytest.fixture(name="driver")
def fixture_driver(monkeypatch):
    monkeypatch.setitem(sys.modules, "psycopg2", driver := Driver())
    return driver


@pytest.mark.usefixtures("driver")
def test_a_connection_has_a_tcp_timeout_unless_the_caller_gives_one():
    usual, own = database.connect(service="mail"), database.connect(autocommit=False, tcp_user_timeout=9)
    assert (usual.parameters, usual.autocommit) == ({"service": "mail", "tcp_user_timeout": 3000}, True)
    assert (own.parameters, own.autocommit) == ({"tcp_user_timeout": 9}, False)


def test_a_session_connects_late_and_once(driver):
    driver.results = [[(1,)], None]
    with database.Session(service="mail") as session:
        assert not driver.connections
        assert session.rows("SELECT %s", 1) == [(1,)]
        assert session.rows("DELETE WHERE name LIKE 'a%'") == []
    assert driver.executed == ["SELECT 1", "DELETE WHERE name LIKE 'a%'"]
    assert [connection.closed for connection in driver.connections] == [True]


@pytest.mark.parametrize(
    ("error", "raised"), [(Driver.Error("lost"), database.DatabaseError), (KeyboardInterrupt(), KeyboardInterrupt)]
)
def test_a_failed_statement_is_not_repeated_and_its_connection_not_reused(driver, error, raised):
    driver.results, session = [error, [(2,)]], database.Session()
    with pytest.raises(raised):
        session.rows("first")
    assert session.rows("second") == [(2,)] and driver.executed == ["first", "second"]
    assert [connection.closed for connection in driver.connections] == [True, False]


def test_a_session_outlasts_an_outage_which_is_reported_on_one_line(driver):
    driver.is_down, driver.results, session = True, [[(1,)]], database.Session()
    with pytest.raises(database.DatabaseError, match=r"\Aconnection refused Is the server running\?\Z") as found:
        session.rows("SELECT 1")
    assert isinstance(found.value.__cause__, Driver.Error)
    driver.is_down = False
    assert session.rows("SELECT 1") == [(1,)]
