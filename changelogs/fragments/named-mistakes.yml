---
minor_changes:
  - validate - the presets' settings are checked as the example's programs check them, before an image is built
    (``VARIABLE_VALUE``, ``PRESET_SETTING`` and the warning ``PRESET_NO_MATCH``).
  - validate - a login as root is refused before an image is built, with a command that creates a user with sudo
    (``ROOT_LOGIN``). The role ``host`` refused it only after the builds.
  - validate - each finding on the value of ``platform_vip`` names the three ways to the site.
  - validate - an inventory with ``platform_make_missing`` passes before its first deployment, with the warning
    ``FIRST_RUN_PENDING``.
  - validate - a value in curly quotes, or with an invisible character at an end, gets the warning ``VARIABLE_PASTED``.
bugfixes:
  - validate - a wrong value is reported once, by the variable that the inventory sets, and not by the defaults and
    presets that follow from it.
  - validate - an empty ``platform_vip`` or ``platform_domain`` is refused on a platform with an edge.
  - validate - a variable's name with an invisible character, or without a space after its colon, is refused. It was
    ignored.
  - An inventory file that is not valid YAML is reported with its cause, such as a no-break space or a value that needs
    quotes.
