'use server';

import { addUpTo, pool } from './db.js';

export const openPoll = async () => addUpTo(1, 'polls');

export const listPolls = async () => (await pool.query('select id from polls')).rows;
