"""EvaluatedVariables gives Ansible's own results, with one evaluation of each shared value."""

import pytest
from ansible.errors import AnsibleUndefinedVariable
from ansible.parsing.dataloader import DataLoader
from ansible.template import Templar, trust_as_template

from ansible_collections.mail.ha.plugins.plugin_utils._operations.evaluated_variables import EvaluatedVariables


def evaluated(text=None, **templates):
    variables = {name: trust_as_template(template) for name, template in templates.items()}
    return EvaluatedVariables(Templar(DataLoader()), {**variables, "text": text})


def test_a_shared_value_is_evaluated_once():
    variables = evaluated(first="{{ __outer }}", second="{{ __inner }}", __outer="{{ __inner }}", __inner="{{ now() }}")
    assert variables.values({"first"})["first"] == variables.values({"second"})["second"]


def test_an_error_counts_only_where_the_value_is_used():
    variables = evaluated(unused="{{ __broken if false else 1 }}", used="{{ __broken }}", __broken="{{ missing }}")
    assert variables.values({"unused", "absent"}) == {"unused": 1}
    with pytest.raises(AnsibleUndefinedVariable, match="missing"):
        variables.values({"used"})


def test_a_result_is_not_evaluated_again():
    variables = evaluated(text="{{ 1 + 1 }}", password="{{ __shared }}", __shared="{{ text }}")
    assert variables.values({"password"}) == {"password": "{{ 1 + 1 }}"}
