/** The bar above the player, and the title and the buttons below it. */
const AROUND_PLAYER_PX = 280;
const HEIGHT_MIN_PX = 600;
const HEIGHT_MAX_PX = 860;
const PHONE_SIDE_MAX_PX = 480;
const ADDRESS_BAR_PX = 56;

/** The pages adapt to the height of their frame, so asking the platform for the height of their content would never settle. */
export function frameHeight_px(width_px: number, device: Pick<Screen, 'width' | 'height'>, hasPlayer: boolean): number {
  const player_px = Math.round((width_px * 9) / 16);
  // A frame cannot see the window around it, and iPhones report the same screen in both directions.
  const shortSide_px = Math.min(device.width, device.height);
  const isTurnedPhone = shortSide_px <= PHONE_SIDE_MAX_PX && width_px > shortSide_px;
  if (hasPlayer && isTurnedPhone) return Math.min(player_px, shortSide_px - ADDRESS_BAR_PX);
  return Math.min(Math.max(player_px + AROUND_PLAYER_PX, HEIGHT_MIN_PX), HEIGHT_MAX_PX);
}
