require('./cards.cjs')('/spend', 1, '');
