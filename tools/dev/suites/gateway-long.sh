# long 24: on both NATS servers: minutes of kills under load, no leader, a full store, 10,000 streams, three replicas (tests/gateway/long_*.py)
. tools/dev/clients.sh
clients_packages
build "$WEIR_PRESET" weir_nats_test weir_commitlog_nats_test weir_objstore_nats_test
python_tests tests/gateway 'long_*.py'
