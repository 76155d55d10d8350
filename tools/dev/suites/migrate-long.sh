# long 32: weir mirror from Apache Kafka and back, with transactions and ACLs; 10,000 partitions (tests/migrate/long_*.py)
. tools/dev/clients.sh
clients_packages
python_tests tests/migrate 'long_*.py'
