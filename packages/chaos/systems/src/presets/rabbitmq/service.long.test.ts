import { presetCompliance } from '../../testing/preset-compliance.ts';

presetCompliance('rabbitmq', {
  module: 'pika',
  connect: 'connection = pika.BlockingConnection(pika.URLParameters(url)); channel = connection.channel()',
  // RabbitMQ 3.10 can confirm a declaration before Mnesia has stored its commit record. The next declaration syncs that record.
  write: `channel.confirm_delivery(); channel.queue_declare("notes", durable=True); channel.queue_declare("next", durable=True)
channel.basic_publish("", "notes", "kept", pika.BasicProperties(delivery_mode=2))`,
  read: 'channel.basic_get("notes")[2].decode()',
  settings: { channel_max: 17 },
  setting: 'connection._impl.params.channel_max',
});
