# long 33: three zones in network namespaces: what crosses between them, counted at the interfaces (tests/cluster/zones.py)
python_tests tests/cluster zones.py
