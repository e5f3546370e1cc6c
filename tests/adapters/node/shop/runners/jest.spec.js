require('./mocks.js')((owner, name, value) => {
  const spy = jest.spyOn(owner, name).mockReturnValueOnce(value);
  return () => spy.mock.calls.length;
});
