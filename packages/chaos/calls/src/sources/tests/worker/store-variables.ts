import { defaultLoginsOf, storeVariables, variablesInFiles, variablesOfClients } from '@qflow/adapters';
import type { OwnStores } from './stores.ts';

type Variables = Readonly<Record<string, string>>;

const givenIn = (directory: string): Variables => ({ ...variablesInFiles(directory), ...(process.env as Variables) });

/** The variables that lead a command to the run's stores. It creates their databases and roles, since a native client tells no login. */
export async function prepareStoreVariables(stores: OwnStores, directory: string): Promise<Variables> {
  const given = givenIn(directory);
  const variables = { ...variablesOfClients(stores.addresses) };
  for (const [name, { store, user, database, url }] of storeVariables(given, stores.addresses)) {
    await stores.login({ store: store.name, user, database });
    variables[name] = url;
  }
  for (const login of defaultLoginsOf(given, stores.addresses)) await stores.login(login);
  return variables;
}

/** For tests that fail here, and may pass without the tool. */
export function describeStoreVariables({ addresses }: OwnStores, directory: string): string {
  const names = [
    ...storeVariables(givenIn(directory), addresses).keys(),
    ...Object.keys(variablesOfClients(addresses)),
  ];
  return `The tool has set ${names.join(', ')} for its stores`;
}
