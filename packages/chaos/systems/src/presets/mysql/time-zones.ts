// Without its tables of time zones, a server gives NULL for CONVERT_TZ with a zone's name. The official images fill them at their first start.

/**
 * A function of the shell that prints the statements for those tables, and none where the machine lacks the program $0 or the zones.
 * The other lines of that program are commands of a client, or serve a cluster.
 */
const ZONES = String.raw`zones() {
  echo 'USE mysql;'
  "$0" /usr/share/zoneinfo 2>/dev/null | grep -E '^(INSERT INTO time_zone|SET @time_zone_id|[ ,]\(|;$)'
}`;

/** The arguments of a shell that runs the first start of MySQL with these statements. */
export const initializeWithZones = (converter: string, server: readonly string[]): readonly string[] => [
  '-c',
  `${ZONES}
  { echo 'START TRANSACTION;'; zones; echo 'COMMIT;'; } >zones.sql
  "$@" --init-file="$PWD/zones.sql" && rm zones.sql`,
  converter,
  ...server,
];

/** The arguments of a shell that passes these statements to MariaDB, whose system tables exist. */
export const bootstrapWithZones = (converter: string, server: readonly string[]): readonly string[] => [
  '-c',
  `${ZONES}
  zones | "$@" --bootstrap`,
  converter,
  ...server,
];
