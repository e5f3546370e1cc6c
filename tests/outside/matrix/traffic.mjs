await fetch(`${process.env.BASE_URL}/visits`, { method: 'POST' });
