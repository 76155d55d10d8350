// Which response answers which request, for the calls that the client makes, and how a call is
// encoded and decoded.
//
// Tests: client_test.cc.
#pragma once

#include "base/result.h"
#include "serial/reader.h"
#include "serial/writer.h"
#include "wire/add_partitions_to_txn.h"
#include "wire/alter_client_quotas.h"
#include "wire/alter_user_scram_credentials.h"
#include "wire/api_versions.h"
#include "wire/consumer_group_describe.h"
#include "wire/create_acls.h"
#include "wire/create_partitions.h"
#include "wire/create_topics.h"
#include "wire/delete_acls.h"
#include "wire/delete_groups.h"
#include "wire/delete_records.h"
#include "wire/delete_topics.h"
#include "wire/describe_acls.h"
#include "wire/describe_client_quotas.h"
#include "wire/describe_cluster.h"
#include "wire/describe_configs.h"
#include "wire/describe_groups.h"
#include "wire/describe_log_dirs.h"
#include "wire/describe_producers.h"
#include "wire/describe_transactions.h"
#include "wire/describe_user_scram_credentials.h"
#include "wire/end_txn.h"
#include "wire/fetch.h"
#include "wire/find_coordinator.h"
#include "wire/headers.h"
#include "wire/heartbeat.h"
#include "wire/incremental_alter_configs.h"
#include "wire/init_producer_id.h"
#include "wire/join_group.h"
#include "wire/leave_group.h"
#include "wire/list_groups.h"
#include "wire/list_offsets.h"
#include "wire/list_transactions.h"
#include "wire/manage_rights.h"
#include "wire/metadata.h"
#include "wire/offset_commit.h"
#include "wire/offset_fetch.h"
#include "wire/produce.h"
#include "wire/sasl_authenticate.h"
#include "wire/sasl_handshake.h"
#include "wire/sync_group.h"
#include "wire/update_features.h"

namespace weir::client {

template <class Request>
struct CallTraits;

#define WEIR_CLIENT_CALL(name)             \
  template <>                              \
  struct CallTraits<wire::name##Request> { \
    using Response = wire::name##Response; \
  }
WEIR_CLIENT_CALL(AddPartitionsToTxn);
WEIR_CLIENT_CALL(AlterClientQuotas);
WEIR_CLIENT_CALL(AlterUserScramCredentials);
WEIR_CLIENT_CALL(ApiVersions);
WEIR_CLIENT_CALL(ConsumerGroupDescribe);
WEIR_CLIENT_CALL(CreateAcls);
WEIR_CLIENT_CALL(CreatePartitions);
WEIR_CLIENT_CALL(CreateTopics);
WEIR_CLIENT_CALL(DeleteAcls);
WEIR_CLIENT_CALL(DeleteGroups);
WEIR_CLIENT_CALL(DeleteRecords);
WEIR_CLIENT_CALL(DeleteTopics);
WEIR_CLIENT_CALL(DescribeAcls);
WEIR_CLIENT_CALL(DescribeClientQuotas);
WEIR_CLIENT_CALL(DescribeCluster);
WEIR_CLIENT_CALL(DescribeConfigs);
WEIR_CLIENT_CALL(DescribeGroups);
WEIR_CLIENT_CALL(DescribeLogDirs);
WEIR_CLIENT_CALL(DescribeProducers);
WEIR_CLIENT_CALL(DescribeTransactions);
WEIR_CLIENT_CALL(DescribeUserScramCredentials);
WEIR_CLIENT_CALL(EndTxn);
WEIR_CLIENT_CALL(Fetch);
WEIR_CLIENT_CALL(FindCoordinator);
WEIR_CLIENT_CALL(Heartbeat);
WEIR_CLIENT_CALL(IncrementalAlterConfigs);
WEIR_CLIENT_CALL(InitProducerId);
WEIR_CLIENT_CALL(JoinGroup);
WEIR_CLIENT_CALL(LeaveGroup);
WEIR_CLIENT_CALL(ListGroups);
WEIR_CLIENT_CALL(ListOffsets);
WEIR_CLIENT_CALL(ListTransactions);
WEIR_CLIENT_CALL(ManageRights);
WEIR_CLIENT_CALL(Metadata);
WEIR_CLIENT_CALL(OffsetCommit);
WEIR_CLIENT_CALL(OffsetFetch);
WEIR_CLIENT_CALL(Produce);
WEIR_CLIENT_CALL(SaslAuthenticate);
WEIR_CLIENT_CALL(SaslHandshake);
WEIR_CLIENT_CALL(SyncGroup);
WEIR_CLIENT_CALL(UpdateFeatures);
#undef WEIR_CLIENT_CALL

template <class Request>
using ResponseOf = typename CallTraits<Request>::Response;

/// Encodes one request as a frame, length word included.
template <class Request>
Result<BytesChain> encode_call(const wire::RequestHeader& header, const Request& request) {
  serial::Writer writer;
  serial::Writer::Placeholder frame = writer.begin_frame();
  wire::encode_request_header(header, writer);
  encode(request, writer, header.request_api_version);
  writer.end_frame(frame);
  return writer.finish();
}

/// Decodes an answer; `frame` comes without its length word.
template <class Response>
Result<Response> decode_answer(const SharedBytes& frame, std::int16_t version) {
  const wire::ApiInfo* api = wire::find_api(Response::kApiKey);
  ENSURE(api != nullptr);
  serial::Reader reader(frame);
  Result<std::int32_t> correlation = wire::decode_response_header(*api, version, reader);
  if (!correlation) return with_context(correlation.error(), Response::kName);
  Response response;
  if (!decode(response, reader, version) || !reader.expect_end())
    return with_context(reader.error(), Response::kName);
  return response;
}

}  // namespace weir::client
