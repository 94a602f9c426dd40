# SPDX-License-Identifier: GPL-3.0-or-later
"""The job template that needs the example, with its answers as AWX writes them."""

import pytest

from harness import surveys

pytestmark = [pytest.mark.long, pytest.mark.tidy]


@pytest.mark.parametrize("answers", [{}, {"run_tables": '["weather"]', "run_timeout": 200}])
def test_the_pipeline_runs(answers):
    assert " succeeded." in surveys.launch("run_pipeline", **answers).text
