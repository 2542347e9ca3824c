#!/bin/sh
# Prints the value of an Erlang expression on this node, as `rabbitmqctl eval` does. That command
# starts a virtual machine of its own, which costs too much for a question asked every second.
# usage: evaluate.sh VERSION EXPRESSION
# erl_call succeeds even if the expression raises an exception, so grep checks for a value.
echo "io:write($2)." |
  "$1/lib/erlang/bin/erl_call" -address 25672 -c faultline -R -e -fetch_stdout -no_result_term |
  grep .
