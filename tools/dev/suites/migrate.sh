# fast 32: weir mirror and weir diff as docs/migrating.md has them, from weir and a gateway and back, with kill -9 (tests/migrate/test_*.py)
python_tests tests/migrate 'test_*.py'
