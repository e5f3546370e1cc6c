import { type Model, register } from '@qflow/checkers';

/** A register for each key, with `read`, and `guarded-write` of `{value}`: whoever holds the lock writes it at one instant. */
export function guardedRegister(): Model {
  const model = register() as Model;
  return {
    ...model,
    name: 'guarded-register',
    callOf(operation) {
      if (operation.f !== 'guarded-write') return model.callOf?.(operation);
      const { value } = operation.value as { readonly value: string };
      return model.callOf?.({ ...operation, f: 'write', value });
    },
  };
}
