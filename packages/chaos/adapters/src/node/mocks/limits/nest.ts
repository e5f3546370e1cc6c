import { onLoad } from '../../hooks/commonjs.ts';
import { uncounted } from './uncounted.ts';

export function hookNestLimit(): void {
  onLoad(/^@nestjs\/throttler\/dist\/throttler\.guard\.js$/, (module, { wrap }) =>
    wrap(
      module.exports.ThrottlerGuard?.prototype,
      'canActivate',
      uncounted(async () => true),
    ),
  );
}
