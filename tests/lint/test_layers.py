import types

import lint_case

import layers

RULES = {"src/LAYERS": "# order\nbase:\nrt: base\nrt/sim: base rt\nengine: base rt\napp: rt/sim engine\n",
         "tools/lint/externals.txt": "openssl/: base  # hashes\nboost/: rt\nboost/json: app\ngtest/: tests\n"}

# The trees of most tests are too small to use every layer that RULES lists.
INCLUDES = types.SimpleNamespace(check=layers.check_includes)


class Layers(lint_case.LintCase):
    def setUp(self):
        super().setUp()
        self.tree(RULES)

    def test_include_against_the_order_is_found(self):
        self.tree({"src/base/a.h": '#include <vector>\n#include "engine/b.h"\n'})
        self.assert_found(INCLUDES, "src/base/a.h:2: base may not include engine")

    def test_listed_layers_and_the_own_layer_are_fine(self):
        self.tree({"src/engine/a.cc": '#include "base/x.h"\n#include "engine/y.h"\n',
                   "src/app/main.cc": '#include "engine/y.h"\n  #  include "rt/sim/z.h"\n'})
        self.assert_clean(INCLUDES)

    def test_the_deepest_layer_counts(self):
        self.tree({"src/engine/deep/er/a.cc": '#include "rt/sim/x.h"\n'})
        self.assert_found(INCLUDES, "engine may not include rt/sim")

    def test_a_test_may_use_the_simulated_world_and_the_framework_but_no_other_layer(self):
        self.tree({"src/base/a_test.cc": '#include <gtest/gtest.h>\n#include "rt/sim/x.h"\n#include "engine/y.h"\n'})
        self.assert_found(INCLUDES, "base may not include engine")

    def test_only_tests_may_use_what_is_listed_for_tests(self):
        self.tree({"src/LAYERS": "base:\nrt: base\ndisk: base\nlog: base\ntests of log: disk\n",
                   "src/log/a_bench.cc": '#include "disk/x.h"\n', "src/log/a.cc": '#include "disk/x.h"\n'})
        self.assert_found(INCLUDES, "src/log/a.cc:1: log may not include disk")

    def test_a_fake_may_not_use_what_is_listed_for_the_tests_of_another_layer(self):
        self.tree({"src/LAYERS": "engine:\nbroker:\nbroker/handlers: broker\ntests of broker/handlers: engine\n",
                   "src/broker/testing/fake.h": '#include "engine/x.h"\n',
                   "src/broker/handlers/a_test.cc": '#include "engine/x.h"\n'})
        self.assert_found(INCLUDES, "src/broker/testing/fake.h:1: broker may not include engine")

    def test_the_framework_is_for_tests(self):
        self.tree({"src/base/a.cc": "#include <gtest/gtest.h>\n"})
        self.assert_found(INCLUDES, "base may not include <gtest/gtest.h>")

    def test_library_outside_its_layer_is_found(self):
        self.tree({"src/engine/a.cc": "#include <openssl/evp.h>\n"})
        self.assert_found(INCLUDES, "engine may not include <openssl/evp.h>; tools/lint/externals.txt allows it to: base")

    def test_the_longest_prefix_counts(self):
        self.tree({"src/rt/a.cc": "#include <boost/asio.hpp>\n#include <boost/json.hpp>\n"})
        self.assert_found(INCLUDES, "src/rt/a.cc:2: rt may not include <boost/json.hpp>")

    def test_unknown_library_is_found(self):
        self.tree({"src/base/a.cc": "#include <leveldb/db.h>\n"})
        self.assert_found(INCLUDES, "<leveldb/db.h> is in no line")

    def test_directory_outside_all_layers_is_found(self):
        self.tree({"src/stray/a.cc": ""})
        self.assert_found(INCLUDES, "lies in no layer")

    def test_include_that_is_not_relative_to_src_is_found(self):
        self.tree({"src/base/a.cc": '#include "b.h"\n#include "../rt/c.h"\n'})
        self.assert_found(INCLUDES, '"b.h" is not relative', '"../rt/c.h" is not relative')

    def test_comments_do_not_count(self):
        self.tree({"src/base/a.cc": '// #include "engine/a.h"\n/*\n#include "engine/a.h"\n*/\n'})
        self.assert_clean(INCLUDES)


class UnusedLayers(lint_case.LintCase):
    def setUp(self):
        super().setUp()
        self.tree({**RULES, "src/log/a.cc": '#include "base/x.h"\n', "src/log/a_test.cc": '#include "disk/x.h"\n'})

    def test_lists_that_are_exact_are_fine(self):
        self.tree({"src/LAYERS": "base:\ndisk:\nlog: base\ntests of log: disk\n"})
        self.assert_clean(layers)

    def test_a_layer_that_only_tests_use_is_found_in_the_line_of_the_product(self):
        self.tree({"src/LAYERS": "base:\ndisk:\nlog: base disk\n"})
        self.assert_found(layers, "src/LAYERS:3: no product file of log includes disk")

    def test_the_wrong_layer_in_the_line_of_the_tests_is_found_twice(self):
        self.tree({"src/LAYERS": "base:\ndisk:\nnet:\nlog: base\ntests of log: net\n"})
        self.assert_found(layers, "src/LAYERS:5: no test of log includes net", "log may not include disk")


class Broker(lint_case.LintCase):
    def test_neither_the_broker_nor_its_fake_engine_can_reach_the_real_engine(self):
        product = layers.read_layers(lint_case.ROOT)
        reached = {"broker", "broker/handlers", *layers.read_layers(lint_case.ROOT, for_tests=True).get("broker", ())}
        for _ in product:
            reached = reached.union(*(product[layer] for layer in reached))
        self.assertEqual(reached & {"state", "engine", "objstore", "commitlog"}, set())
