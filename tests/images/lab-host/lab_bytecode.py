# SPDX-License-Identifier: GPL-3.0-or-later
"""Keep what Python compiles of Ansible's modules. They arrive as sources in an archive, and each execution would compile them anew.

Nine hosts share the processors of one machine, where that is a quarter of what an execution takes. Whatever goes wrong here, Python compiles as it always does.
"""

import _imp
import marshal
import os
import zipimport

FOLDER = "/var/cache/lab-bytecode"
compile_source = zipimport._compile_source


def kept(path, source):
    file = f"{FOLDER}/{_imp.source_hash(0, source).hex()}"
    try:
        with open(file, "rb") as stream:
            return marshal.load(stream)
    except (OSError, ValueError, EOFError, TypeError):
        code = compile_source(path, source)
    try:
        with open(f"{file}.{os.getpid()}", "wb") as stream:
            marshal.dump(code, stream)
        os.replace(f"{file}.{os.getpid()}", file)
    except OSError:
        pass
    return code


zipimport._compile_source = kept
