export function refuse(line: string): never {
  process.stderr.write(`${line}\n`);
  process.exit(2);
}
