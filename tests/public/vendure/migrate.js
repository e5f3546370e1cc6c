import { bootstrap } from '@vendure/core';
import { populate } from '@vendure/core/cli/index.js';
import { config } from './config.js';

config.dbConnectionOptions.synchronize = true;
const data = {
  defaultLanguage: 'en',
  defaultZone: 'Europe',
  taxRates: [{ name: 'Standard Tax', percentage: 20 }],
  shippingMethods: [{ name: 'Post', price: 500 }],
  countries: [{ name: 'Austria', code: 'AT', zone: 'Europe' }],
  collections: [],
  paymentMethods: [
    {
      name: 'card',
      handler: { code: 'dummy-payment-handler', arguments: [{ name: 'automaticSettle', value: 'true' }] },
    },
  ],
};
const application = await populate(() => bootstrap(config), data, 'products.csv');
await application.close();
process.exit(0);
