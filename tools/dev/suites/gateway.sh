# fast 42: weir gateway and the commit log in NATS, on nats-server 2.9 and 2.15: old streams and offsets, sign-in, kills (tests/gateway/test_*.py)
. tools/dev/clients.sh
clients_packages
build "$WEIR_PRESET" weir_nats_test weir_commitlog_nats_test weir_objstore_nats_test
python_tests tests/gateway 'test_*.py'
