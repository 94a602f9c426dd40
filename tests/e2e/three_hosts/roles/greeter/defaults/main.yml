---
greeter_text: hello
greeter_status: 200
