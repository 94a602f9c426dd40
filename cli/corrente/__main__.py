# SPDX-License-Identifier: GPL-3.0-or-later
from corrente.main import main

main()
