/** Misuse that is told in one line. Beside the framework's own, which takes longer to load than some commands may. */
export class WrongValue extends Error {
  override readonly name = 'Misuse';
}
