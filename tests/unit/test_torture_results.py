"""What a run reads of its users while they are still writing."""

from tests.torture.results import Results


def test_only_a_complete_acknowledgement_counts_as_stored(tmp_path):
    history = tmp_path / "history-user7.jsonl"
    text = '{"op": "create", "outcome": "ok"}\n{"op": "deliver", "outcome": "refused"}\n{"op": "append", "outc'
    history.write_text(text)
    assert not Results(tmp_path).has_stored("user7")
    history.write_text(text + 'ome": "ok"}\n')
    assert Results(tmp_path).has_stored("user7")
