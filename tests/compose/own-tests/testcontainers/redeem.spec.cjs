require('./cards.cjs')('/redeem', 2, 'for update');
