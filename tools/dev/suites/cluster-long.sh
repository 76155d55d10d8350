# long 32: three zones on an S3 server under load: ten minutes of kills, a pause, restarts, scaling, partitions (tests/cluster/long_*.py)
. tools/dev/clients.sh
clients_packages
python_tests tests/cluster 'long_*.py'
