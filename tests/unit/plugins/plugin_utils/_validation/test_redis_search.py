# SPDX-License-Identifier: GPL-3.0-or-later
"""The search module of Redis works only in database 0."""

import pytest

from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.findings import Findings
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.redis import check_redis
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.tier import Tier


@pytest.mark.parametrize(
    ("module", "uses", "separate", "warns"),
    [
        ("/lib/redisearch.so", ["redis"], True, True),
        ("/lib/redisearch.so", {"redis": {"database": 7}}, False, True),
        ("/lib/redisearch.so", ["redis"], False, False),
        ("/lib/redisearch.so", {"redis": {"database": "shared"}}, True, False),
        ("/lib/redisearch.so", {"redis": {"database": 0}}, True, False),
        ("/lib/redisearch.so", ["postgresql"], True, False),
        ("/lib/redisearch.so", 7, True, False),
        ("/research/rejson.so", ["redis"], True, False),
    ],
)
def test_a_search_that_no_application_can_use(module, uses, separate, warns):
    values = {"redis_modules": [module], "redis_separate_databases": separate, "platform_apps": {"web": {"uses": uses}}}
    findings = Findings()
    check_redis(findings, "redis", Tier(3), ["a"], {"a": values})
    assert findings.codes() == ["REDIS_SEARCH"] * warns
