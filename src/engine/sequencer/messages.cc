#include "engine/sequencer/messages.h"

#include <span>

#include "engine/limits.h"
#include "engine/log/entry_plan.h"
#include "serial/reader.h"
#include "serial/writer.h"

namespace weir::engine {

namespace {

/// Numbers and ids cannot make a writer fail.
BytesChain finish(serial::Writer& out) {
  Result<BytesChain> bytes = out.finish();
  ENSURE(bytes.has_value());
  return std::move(*bytes);
}

}  // namespace

BytesChain encode_flag(bool flag) {
  serial::Writer out;
  out.boolean(flag);
  return finish(out);
}

Result<bool> decode_flag(const SharedBytes& bytes) {
  serial::Reader in(bytes);
  const bool flag = in.boolean("flag");
  if (!in.ok()) return std::unexpected(in.error());
  return flag;
}

BytesChain encode_offer(const OfferMessage& message) {
  BytesChain bytes = encode_flag(message.continues);
  bytes.append(state::encode_entry(message.header, std::span(&message.offer.group, 1),
                                   message.offer.inline_data));
  return bytes;
}

Result<OfferMessage> decode_offer(const SharedBytes& bytes) {
  const Result<bool> continues = decode_flag(bytes);
  if (!continues) return std::unexpected(continues.error());
  Result<state::EntryView> entry = state::decode_entry(bytes.slice(1, bytes.size() - 1));
  if (!entry) return std::unexpected(entry.error());
  const Result<SharedBytes> records = state::inline_section(*entry);
  if (!records) return std::unexpected(records.error());
  if (entry->groups.size() != 1 || entry->header.level < state::kLevel2)
    return fail(ErrorCode::corrupt, "an offer is one group of feature level 2 or later");
  OfferMessage message{entry->header, {std::move(entry->groups.front()), *records}, *continues};
  const state::CommandGroup& group = message.offer.group;
  if (group.incarnation != message.header.writer || group.first.value <= 1 ||
      group.commands.empty() || group.inline_bytes != records->size())
    return fail(ErrorCode::corrupt, "an offer holds commands of its registered owner");
  if (group.commands.size() > kEntryCommandsMax || bytes_of(message.offer) > kCommandBytesMax)
    return fail(ErrorCode::corrupt, "the offer does not fit an entry");
  return message;
}

BytesChain encode_push(const PushMessage& message) {
  BytesChain bytes = encode_flag(message.pass_on);
  bytes.append(message.head);
  return bytes;
}

Result<PushMessage> decode_push(const SharedBytes& bytes) {
  const Result<bool> pass_on = decode_flag(bytes);
  if (!pass_on) return std::unexpected(pass_on.error());
  // The fold may keep slices of the entry, which must not tie up the memory of the links.
  return PushMessage{SharedBytes::copy_of(bytes.view().subspan(1)), *pass_on};
}

BytesChain encode_flushed(const Flushed& flushed) {
  serial::Writer out;
  out.uvarint(flushed.raw_bytes);
  out.uvarint(flushed.stored_bytes);
  out.raw(flushed.uploader.view());
  return finish(out);
}

Result<Flushed> decode_flushed(const SharedBytes& bytes) {
  serial::Reader in(bytes);
  Flushed flushed;
  flushed.raw_bytes = in.uvarint("raw bytes");
  flushed.stored_bytes = in.uvarint("stored bytes");
  flushed.uploader = Incarnation::from_bytes(in.uuid("uploader").view());
  if (!in.ok()) return std::unexpected(in.error());
  return flushed;
}

BytesChain encode_position(Position at) {
  serial::Writer out;
  out.uvarint(at.value);
  return finish(out);
}

Result<Position> decode_position(const SharedBytes& bytes) {
  serial::Reader in(bytes);
  const Position at(in.uvarint("position"));
  if (!in.ok()) return std::unexpected(in.error());
  return at;
}

}  // namespace weir::engine
