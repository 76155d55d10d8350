// A steady application on kafkajs (see harness/steady.py). Arguments: bootstrap, topic.
'use strict'
const { setTimeout: pause } = require('timers/promises')
const { Kafka, logLevel } = require('kafkajs')

const [bootstrap, topic] = process.argv.slice(2)
const logCreator = () => ({ log }) => console.error(JSON.stringify(log))

async function main() {
  let ended = false
  process.stdin.on('end', () => { ended = true }).resume()
  const kafka = new Kafka({ brokers: bootstrap.split(','), logLevel: logLevel.WARN, logCreator })
  const producer = kafka.producer()
  // The consumer looks for another coordinator only when it has used up its retries and has started anew.
  const consumer = kafka.consumer({
    groupId: topic, maxWaitTimeInMs: 200, sessionTimeout: 6000, heartbeatInterval: 500, retry: { retries: 1 },
  })
  const read = new Set()
  consumer.on(consumer.events.GROUP_JOIN, () => console.log('assigned'))
  consumer.on(consumer.events.CRASH, ({ payload }) => payload.restart || console.log(`error consume: ${payload.error}`))
  await producer.connect()
  await consumer.subscribe({ topics: [topic], fromBeginning: true })
  await consumer.run({
    eachMessage: async ({ message }) => {
      read.add(message.value.toString())
      console.log(`read ${message.value}`)
    },
  })
  let sent = 0
  for (; !ended; ++sent) {
    await producer.send({ topic, messages: [{ key: `${sent}`, value: `${sent}` }] })
    console.log(`acked ${sent}`)
    await pause(5)
  }
  while (read.size < sent) await pause(10)
}

main().catch((error) => console.log(`error ${error}`)).then(() => process.stdout.write('', () => process.exit(0)))
