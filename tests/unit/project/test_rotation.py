# SPDX-License-Identifier: GPL-3.0-or-later
"""The steps of a change of secrets."""

from __future__ import annotations

import typing as t

import pytest
from cryptography.hazmat.primitives.asymmetric import ec

from ansible_collections.novacorrente.platform.plugins.plugin_utils._pki import certificates
from ansible_collections.novacorrente.platform.plugins.plugin_utils._secrets import files as secret_files
from ansible_collections.novacorrente.platform.plugins.plugin_utils._secrets import rotation

OLD = {name: f"old-{name}" for name in ("platform_ca_passphrase", "mongodb_keyfile", "mongodb_api_password", "neo4j_password", *rotation.REDIS_USERS)}


def series(name: str, variable: str, **old: t.Any) -> list[t.Any]:
    return [step[variable] for step in rotation.steps({**OLD, **old}, {name: "new"}, lambda seed: {"app_shop": f"from {seed}"})]


def test_each_step_accepts_what_its_neighbours_use() -> None:
    assert series("mongodb_keyfile", "mongodb_keyfile", mongodb_keyfile=["old"]) == [["old", "new"], ["new", "old"], "new", "new"]
    assert series("neo4j_password", "neo4j_previous_password") == [OLD["neo4j_password"], None, None, None]
    assert series("mongodb_api_password", "mongodb_api_password") == [OLD["mongodb_api_password"], "new", "new", "new"]
    assert series("mongodb_api_password", "platform_logins", platform_logins="b") == ["b", "a", "a", "a"]
    assert series(rotation.SEED, rotation.SECOND) == [{"app_shop": "from new"}, {"app_shop": "from old-platform_ca_passphrase"}, None, None]
    assert series(rotation.SEED, rotation.SECOND_SEED) == ["new", OLD["platform_ca_passphrase"], None, None]
    assert ["platform_other_logins" in rotation.variables({"platform_logins": "b"}, step) for step in range(4)] == [False, False, False, True]


@pytest.mark.parametrize(
    ("names", "old", "told"),
    [
        ([], {}, "is empty. Accepted are"),
        (["payment_key"], {"payment_key": "x"}, "is payment_key. Accepted are"),
        (["backup_encryption_password"], {}, "opens the existing backups"),
        (["api_secret_key", "neo4j_password"], {}, "Change it alone"),
        (["api_secret_key"], {}, "does not have api_secret_key"),
        (["neo4j_password"], {rotation.SECOND: {"api": "x"}}, "by hand is not finished"),
        (["mongodb_keyfile"], {"mongodb_keyfile": ["a", "b"]}, "by hand is not finished"),
    ],
)
def test_what_is_refused(names: list[str], old: dict[str, t.Any], told: str) -> None:
    with pytest.raises(rotation.RotationError, match=told):
        rotation.check_names(names, [*OLD, "api_secret_key", "backup_encryption_password"])
        rotation.steps({**OLD, **old}, dict.fromkeys(names, "new"), lambda _seed: {})


def test_a_new_passphrase_of_the_ca_takes_the_applications_along_unless_they_have_a_secret() -> None:
    assert rotation.with_dependents([rotation.PASSPHRASE], OLD) == [rotation.SEED, rotation.PASSPHRASE]
    assert rotation.with_dependents([rotation.PASSPHRASE], {**OLD, rotation.SEED: "own"}) == [rotation.PASSPHRASE]


def test_keys_are_encrypted_again_and_that_can_be_repeated() -> None:
    keys = [ec.generate_private_key(ec.SECP256R1()) for _key in range(2)]
    # The second one is from a run that was interrupted.
    text = b"certificate\n" + certificates.encrypted(keys[0], "old") + certificates.encrypted(keys[1], "new")
    after = certificates.encrypted_again(text, "old", "new")
    opened = [certificates.load_key(pem, "new").public_key() for pem in certificates.private_keys(after)]
    assert opened == [key.public_key() for key in keys] and after.startswith(b"certificate\n")
    assert certificates.encrypted_again(after, "old", "new") == after
    with pytest.raises(certificates.CertificateError):
        certificates.encrypted_again(text, "other", "new")


def test_a_file_keeps_its_comments_and_other_values() -> None:
    text = "---\n# one\na: !vault |\n  old\n\n# two\nb:\n  - x\n  - {y: z}\n# três\nc: !unsafe '{{' # stays\nd: 1\n# end"
    assert (
        secret_files.spliced(text, {"a": "A", "b": None, "d": "D", "e": "E", "f": None})
        == "---\n# one\na: A\n\n# two\n# três\nc: !unsafe '{{' # stays\nd: D\n# end\ne: E\n"
    )
