# long 24: the tests of compat against weir gateway, on nats-server 2.9 and 2.15 (tests/gateway/rerun_compat.py)
. tools/dev/clients.sh
clients_packages
python_tests tests/gateway 'rerun_compat.py'
