// Consumes replies, and stores a mail to each ticket's owner. A message that fails is dropped.
import {call, openChannel, openPool, queue, serve} from './service.mjs';
import {settings} from './tracing.mjs';

const pool = openPool(settings.mailer_pool);
const channel = await openChannel();

/** @param {{content: Buffer}} message */
async function mail(message) {
  const user = Number(message.content.toString());
  try {
    await call('directory', 'GET', `/users/${user}`);
    await pool.query('INSERT INTO mails SELECT $1 FROM disk(40)', [user]);
    channel.ack(message);
  } catch {
    channel.reject(message, false);
  }
}

await channel.purgeQueue(queue);  // The previous experiment may have left messages.
await channel.prefetch(settings.prefetch);
await channel.consume(queue, mail);
serve('mailer', []); // the open port shows that it is ready
