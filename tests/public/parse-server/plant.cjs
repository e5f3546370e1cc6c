// A planted race: two new posts at once count as one use of their tag.
Parse.Cloud.beforeSave('Post', async ({ original }) => {
  if (original) return;
  const tag = await new Parse.Query('Tag').equalTo('name', 'news').first();
  await tag.save({ uses: tag.get('uses') + 1 });
});
