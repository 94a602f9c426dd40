---
# SPDX-License-Identifier: GPL-3.0-or-later
__image_scan_asked: "{{ __image_scan_hosts | default(ansible_play_hosts_all) }}"
__image_scan_answers: "{{ __image_scan_asked | map('extract', hostvars) | map(attribute='image_scan_listed', default={}) | list }}"
__image_scan_current: "{{ __image_scan_answers | map(attribute='current', default=[]) | flatten | unique | sort }}"
__image_scan_known: "{{ __image_scan_answers | map(attribute='known', default=[]) | flatten | unique }}"
__image_scan_silent: "{{ __image_scan_asked | zip(__image_scan_answers | map(attribute='current', default=none)) | selectattr(1, 'none') | map('first') }}"
__image_scan_problems: >-
  {{ (image_scan_result.problems if 'problems' in image_scan_result else [image_scan_result.msg])
     + __image_scan_silent | map('regex_replace', '$', ': the host did not tell which images it runs') | list }}
