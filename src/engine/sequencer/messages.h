// The messages of offers, beats, entries and the tail; docs/formats/peer-link.md describes them.
//
// An offer is encoded as an entry with one group, so it has an entry's checksums from its owner to
// the sequencer. Decoders take any bytes and fail with corrupt. They ignore what follows the fields
// that they know, so a message can grow.
#pragma once

#include "base/result.h"
#include "engine/log/offer.h"
#include "engine/sequencer/beat.h"

namespace weir::engine {

struct OfferMessage {
  /// The header is that of the entry for which the offer is made; its writer is the owner.
  state::EntryHeader header;
  Offer offer;
  /// The offer continues an earlier one for the same position, and gets no answer.
  bool continues = false;
};
BytesChain encode_offer(const OfferMessage& message);
/// What it returns fits an entry.
Result<OfferMessage> decode_offer(const SharedBytes& bytes);

struct PushMessage {
  /// The head is the entry without its inline records.
  SharedBytes head;
  /// The receiver is to pass the entry on to the other brokers of its zone.
  bool pass_on = false;
};
BytesChain encode_push(const PushMessage& message);
Result<PushMessage> decode_push(const SharedBytes& bytes);

BytesChain encode_flushed(const Flushed& flushed);
Result<Flushed> decode_flushed(const SharedBytes& bytes);

BytesChain encode_flag(bool flag);
Result<bool> decode_flag(const SharedBytes& bytes);

BytesChain encode_position(Position at);
Result<Position> decode_position(const SharedBytes& bytes);

}  // namespace weir::engine
