import 'nock';
import endpoint from '../traps/endpoint.js';

endpoint('unmocked', () => fetch(`http://127.0.0.1:${process.env.BANK_PORT}/unmocked`));
