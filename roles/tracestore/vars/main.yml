---
# SPDX-License-Identifier: GPL-3.0-or-later
__tracestore_start: usr/local/lib/platform/start_tracestore.sh
__tracestore_runs: systemctl is-enabled --quiet $0 && systemctl is-active --quiet $0
# Java needs the rest beside its heap.
__tracestore_heap_mib: "{{ (tracestore_memory_mib | int * 0.95) | int - 160 }}"
# Zipkin itself takes 40 MiB of the heap, and a span with 40 attributes 8 KiB.
__tracestore_spans: "{{ (__tracestore_heap_mib - 40) * 128 }}"
