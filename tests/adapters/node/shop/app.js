const express = require('express');

/** Each action takes the id of a card, and resolves with a status. */
module.exports = (actions) => {
  const card = express.Router({ mergeParams: true });
  for (const [name, act] of Object.entries(actions)) {
    card.post(`/${name}`, (request, response) => {
      act(request.params.id).then(
        (status) => response.sendStatus(status),
        () => response.sendStatus(500),
      );
    });
  }
  return express().use(express.json()).use('/cards/:id', card);
};
