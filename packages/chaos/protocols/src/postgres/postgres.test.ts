import { bytesCompliance, tlsCompliance, tlsRecord, zeros } from '../compliance/bytes.ts';

const pg = (...all: string[]) =>
  all.map((one) => `${one[0]}\0\0\0${String.fromCharCode(one.length + 3)}${one.slice(1)}`).join('');

bytesCompliance({
  turns: [
    '\0\0\0\x09\0\x03\0\0\0',
    pg('R\0\0\0\0', 'ZI'),
    pg('Ps\0copy t from stdin\0\0\0', 'DSs\0', 'H'),
    pg('1', 'n'),
    pg('B\0s\0', `E${zeros(5)}`, 'S'),
    pg('2', 'G'),
    pg('drow', 'c', 'S'),
    pg('CCOPY 1\0', 'ZI', 'Anews'),
    pg('P\0delete from t\0\0\0', 'B\0\0', `E${zeros(5)}`, 'S'),
    pg('1', '2', 'CDELETE 1\0', 'ZI'),
  ],
  shapes: ['connect', 'copy t from stdin', 'delete from t'],
  failure: [pg('1', '2', 'Eno such portal', 'ZI'), 'C40P01'],
  commit: [pg('1', '2', 'CDELETE 1\0'), pg('ZI')],
});

tlsCompliance(['\0\0\0\x08\x04\xd2\x16\x2f', 'S', tlsRecord(22, 9), tlsRecord(22, 9)]);
