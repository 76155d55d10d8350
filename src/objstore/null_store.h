// NullStore: takes everything, keeps nothing (`null://`). For measuring a broker without its store.
//
// Tests: memory_store_test.cc.
#pragma once

#include "objstore/object_store.h"

namespace weir::objstore {

/// Thread-safe; tasks never suspend.
class NullStore final : public ObjectStore {
 public:
  rt::Task<Result<std::string>> put(std::string name, BytesChain body) override;
  rt::Task<Result<std::string>> put_if_absent(std::string name, BytesChain body) override;
  rt::Task<Result<std::string>> put_if_match(std::string name, BytesChain body,
                                             std::string etag) override;
  rt::Task<Result<SharedBytes>> get(std::string name) override;
  rt::Task<Result<SharedBytes>> get_range(std::string name, std::uint64_t offset,
                                          std::uint64_t length) override;
  rt::Task<Result<ObjectInfo>> head(std::string name) override;
  rt::Task<Result<Page>> list(std::string prefix, std::string continuation) override;
  rt::Task<Result<RemoveFailures>> remove(std::vector<std::string> names) override;
  std::string describe() const override { return "null://"; }
};

}  // namespace weir::objstore
