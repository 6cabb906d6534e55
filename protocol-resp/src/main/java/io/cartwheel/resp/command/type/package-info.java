/**
 * One descriptor for each data type: all that commands on any key, the migration tools and the
 * console know about it. Start with {@link io.cartwheel.resp.command.type.DataType}; {@code
 * DataTypes} lists them.
 *
 * <p>May import the packages with the commands of each type, and whatever those may. They must not
 * import this one.
 */
@NullMarked
package io.cartwheel.resp.command.type;

import org.jspecify.annotations.NullMarked;
