# fast 45: the archive of ./dev package needs nothing but the C library; cmake --install (tests/package/test_*.py)
python_tests tests/package 'test_*.py'
