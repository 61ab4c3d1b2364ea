/** Makes large photos smaller before they are sent: the server needs few of their pixels, and accepts at most 10 MiB. */

/** The formats that the server can read. */
export const PICTURE_TYPES = ['image/jpeg', 'image/png', 'image/webp'];

const SENT_BYTES_MAX = 2 * 1024 * 1024;
const SIDE_PX_MAX = 2560;

/** Returns the file itself if it is small, or if the browser cannot read it. The server then explains the problem. */
export async function smallPicture(file: File): Promise<Blob> {
  if (PICTURE_TYPES.includes(file.type) && file.size <= SENT_BYTES_MAX) return file;
  const picture = await createImageBitmap(file).catch(() => null);
  if (!picture) return file;
  const scale = Math.min(1, SIDE_PX_MAX / Math.max(picture.width, picture.height));
  const canvas = document.createElement('canvas');
  canvas.width = Math.max(1, Math.round(picture.width * scale));
  canvas.height = Math.max(1, Math.round(picture.height * scale));
  const context = canvas.getContext('2d');
  if (!context) return file;
  // A JPEG has no transparency.
  context.fillStyle = 'white';
  context.fillRect(0, 0, canvas.width, canvas.height);
  context.drawImage(picture, 0, 0, canvas.width, canvas.height);
  picture.close();
  return new Promise((resolve) => canvas.toBlob((smaller) => resolve(smaller ?? file), 'image/jpeg', 0.9));
}
