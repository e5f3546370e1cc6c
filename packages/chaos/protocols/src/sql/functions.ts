const setOf = (names: string): ReadonlySet<string> => new Set(names.split(/\s+/));

/** Keywords and types that a bracket may follow. */
const keywords =
  setOf(`against all and any array as between binary by case char character cube decimal distinct div else except exists
  explain filter first from group having ilike in index intersect interval is join key lateral like limit materialized next not numeric
  offset on or over partition rollup row select sets some then union using values varchar varying when where xor zone`);

/** Built-in functions of PostgreSQL and MySQL that change no stored data. */
const pure =
  setOf(`abs age array_agg array_append array_cat array_length array_position array_remove array_to_json array_to_string avg
  bin_to_uuid bool_and bool_or btrim cardinality cast ceil ceiling char_length clock_timestamp coalesce concat concat_ws connection_id
  convert convert_tz count curdate current_database current_schema current_schemas current_setting current_timestamp currval database
  date date_add date_format date_part date_sub date_trunc datediff day decode dense_rank encode every extract field find_in_set
  first_value floor format format_type found_rows from_unixtime gen_random_uuid generate_series get_lock greatest group_concat hashtext
  hashtextextended hex if ifnull instr is_free_lock is_used_lock isnull lag last_insert_id last_value lastval lead least left length
  locate lower lpad ltrim make_interval match max md5 min mod month now nullif octet_length pg_backend_pid pg_sleep pg_table_is_visible
  plainto_tsquery position power quote_ident rand random rank regexp_replace release_all_locks release_lock replace right round
  row_count row_number row_to_json rpad rtrim set_config sha1 sha2 sleep split_part sqrt string_agg string_to_array strpos substr
  substring sum timestamp timestampdiff timezone to_char to_date to_json to_jsonb to_regclass to_timestamp to_tsquery to_tsvector trim
  trunc ts_rank unhex unix_timestamp unnest upper utc_timestamp uuid uuid_to_bin version websearch_to_tsquery year`);
const pureFamilies =
  /^(pg_(try_)?advisory_\w+|pg_get_\w+|jsonb?_(agg|array|arrayagg|array_elements|array_length|build_array|build_object|contains|each|extract|extract_path|length|object|object_agg|set|typeof|unquote|value)(_text)?)$/;

/** The functions among the words of a statement that may write. */
export const impureFunctionsIn = (words: readonly string[]): string[] =>
  words
    .filter(
      (word, at) =>
        words[at + 1] === '(' && /^["\p{L}_]/u.test(word) && words[at - 1] !== 'as' && words[at - 1] !== '::',
    )
    .map((word) => word.replace(/^"?pg_catalog\./, ''))
    .filter((name) => !keywords.has(name) && !pure.has(name) && !pureFamilies.test(name));
