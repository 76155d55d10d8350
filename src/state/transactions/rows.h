// Rows: units of the state that are plain values, for tables that keep their own indexes.
//
// `Values` has a free function `hash_of`. Tests: transactions_test.cc.
#pragma once

#include <utility>

#include "state/ledger.h"
#include "state/slab.h"
#include "state/unit.h"

namespace weir::state {

template <class Values>
class Row {
 public:
  const Values& values() const { return values_; }
  bool live() const { return live_; }
  Hash128 hash() const { return live_ ? hash_of(values_) : Hash128(); }

  Values& change(EditKey) { return values_; }
  void set_live(EditKey, bool live) { live_ = live; }

  SnapshotMark mark;

 private:
  bool live_ = false;
  Values values_;
};

template <class Values>
class Rows {
 public:
  const Values& operator[](Slot slot) const { return rows_[slot].values(); }
  std::size_t count() const { return rows_.used(); }

  Slot add(Ledger& ledger, Values values) {
    const Slot slot = rows_.allocate();
    ledger.edit(rows_[slot], [&](Row<Values>& row, EditKey key) {
      row.change(key) = std::move(values);
      row.set_live(key, true);
    });
    return slot;
  }
  template <class Change>
  void edit(Ledger& ledger, Slot slot, Change&& change) {
    ledger.edit(rows_[slot], [&](Row<Values>& row, EditKey key) { change(row.change(key)); });
  }
  void remove(Ledger& ledger, Slot slot) {
    ledger.edit(rows_[slot], [](Row<Values>& row, EditKey key) { row.set_live(key, false); });
    rows_.release(slot);
  }

  Slab<Row<Values>>& slab() { return rows_; }
  const Slab<Row<Values>>& slab() const { return rows_; }

 private:
  Slab<Row<Values>> rows_;
};

}  // namespace weir::state
