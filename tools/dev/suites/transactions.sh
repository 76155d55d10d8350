# long 31: exactly once under kill -9: Kafka Streams (WEIR_RUNS), Kafka's copier, Connect, Flink; franz-go's test (tests/transactions)
. tools/dev/clients.sh
clients_packages
python_tests tests/transactions 'long_*.py'
