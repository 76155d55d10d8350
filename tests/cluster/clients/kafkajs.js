// What tests/kill/java/KillClient.java does and prints, with kafkajs. The consumer is a member of a classic group.
// Arguments: bootstrap, topic, partitions, records a second, and the client ids of producer and consumer. It creates
// the topic, and stops when its standard input ends.
'use strict'
const { setTimeout: sleep } = require('timers/promises')
const { Kafka, logLevel } = require('kafkajs')

const CATCH_UP_MS_MAX = 60000
const [bootstrap, topic, partitionsText, perSecond, producerId, consumerId] = process.argv.slice(2)
const partitions = [...Array(Number(partitionsText)).keys()]
const sent = partitions.map(() => 0)
const next = partitions.map(() => 0)
const retry = { retries: Number.MAX_SAFE_INTEGER, initialRetryTime: 100, maxRetryTime: 500 }
// kafkajs does not ask for metadata after a time-out, so by default it stays with a paused broker for five minutes.
const metadataMaxAge = 5000
let stopped = false

const say = (...words) => process.stdout.write(words.join(' ') + '\n')
const value = (partition, number) => `${partition} ${number} ` + `${number * 7919}.`.repeat((number % 97) + 1)
const logCreator = () => ({ log }) => process.stderr.write(`${log.timestamp} ${log.message} ${log.broker || ''}\n`)
const client = (clientId) =>
  new Kafka({ brokers: bootstrap.split(','), clientId, logLevel: logLevel.WARN, logCreator, requestTimeout: 10000 })

// A send has one partition, and a partition has one send under way. If the leaders change while kafkajs retries a send
// of several partitions, it gives new sequence numbers to those that had succeeded, and so writes them twice.
async function produce(producer, partition) {
  const begun = Date.now()
  while (!stopped) {
    await sleep(100)
    const at = Date.now()
    const first = sent[partition]
    const due = Math.floor(((at - begun) * perSecond) / 1000 / partitions.length)
    const messages = Array.from({ length: due - first }, (_, i) => ({ partition, value: value(partition, first + i) }))
    if (messages.length === 0) continue
    sent[partition] = due
    const [stored] = await producer.send({ topic, messages })
    messages.forEach((_, i) => say('A', partition, first + i, Number(stored.baseOffset) + i, at, Date.now()))
  }
}

// After a rebalance a group repeats what it could not commit. These records have offsets that were seen before.
async function eachMessage({ partition, message }) {
  const offset = Number(message.offset)
  if (offset < next[partition]) return
  const text = message.value.toString()
  const number = Number(text.split(' ')[1])
  say(text === value(partition, number) ? 'R' : 'F altered', partition, number, offset)
  next[partition] = offset + 1
}

async function main() {
  process.stdin.on('end', () => (stopped = true)).resume()
  const admin = client(producerId).admin()
  await admin.createTopics({ topics: [{ topic, numPartitions: partitions.length }] })
  await admin.disconnect()
  const producer = client(producerId).producer({ idempotent: true, retry, metadataMaxAge })
  await producer.connect()
  const consumer = client(consumerId).consumer({
    groupId: topic,
    maxWaitTimeInMs: 500,
    sessionTimeout: 10000,
    metadataMaxAge,
    // It then starts again, and only that makes it look for another coordinator.
    retry: { retries: 1 },
  })
  await consumer.subscribe({ topics: [topic], fromBeginning: true })
  await Promise.all([consumer.run({ eachMessage }), ...partitions.map((partition) => produce(producer, partition))])
  const end = Date.now() + CATCH_UP_MS_MAX
  while (partitions.some((partition) => next[partition] < sent[partition]) && Date.now() < end) await sleep(50)
  partitions.forEach((partition) => say('E', partition, sent[partition]))
  process.stdout.write('', () => process.exit(0))
}

main().catch((error) => {
  say('F', error)
  process.stderr.write(`${error.stack}\n`)
  process.exit(1)
})
