/* Splits the records of a CSV file for files.lua, which may have millions of them to read. */
#ifndef REPLISIM_REPORTS_RUN_CSV_H
#define REPLISIM_REPORTS_RUN_CSV_H

struct lua_State;

/* Implements the Lua function split_record(text, offset, is_number, fields). It stores the fields of the record at
 * `offset` in the list `fields`, and returns their count and the offset of the next record. It returns nothing at a
 * stray quote or NUL byte. Field i becomes a number if is_number[i] is true and it is a finite decimal number. */
int report_csv_split_record(struct lua_State *lua);

#endif
