minutes: 5
lights: [visitor, cdn, apps]
title: { en: Asking whether it changed, ar: السؤال هل تغيّر الرد }
text:
  en: |
    A stale copy is often still correct, and downloading it again would waste bandwidth. To avoid that, the origin adds an **ETag** to the response: a short value that changes whenever the content does.

    When the copy becomes stale, the cache sends the ETag back in the header `If-None-Match`. This is called **revalidation**. If the content is unchanged, the origin responds with `304 Not Modified` and no body, and the copy is fresh again. Otherwise it responds with `200` and the new content.

    ::picture revalidate

    The example reads the ETag of the shop's home page, and then requests the page with an outdated ETag and with the current one.

    ::example not-modified

    The outdated ETag gets the whole page. The current one gets `304` and 0 bytes of body. Revalidation saves the transfer, but not the round trip; only a fresh copy saves both.

    This is what `no-cache` is for. Together with an ETag, it gives you a page that shows every release at once and is not downloaded again while it is unchanged.
  ar: |
    كثيرًا ما تكون النسخة المنتهية ما زالت صحيحة، فيكون تنزيلها من جديد هدرًا. ولتجنب ذلك يضيف المصدر إلى الرد **ETag**، وهو قيمة قصيرة تتغير كلما تغير المحتوى.

    حين تنتهي مدة النسخة يعيد الـ cache هذه القيمة في الترويسة `If-None-Match`، ويسمّى ذلك **إعادة التحقق** (revalidation). فإن لم يتغير المحتوى ردّ المصدر بالحالة `304 Not Modified` دون محتوى، وعادت النسخة صالحة. وإلا ردّ بالحالة `200` ومعها المحتوى الجديد.

    ::picture revalidate

    يقرأ المثال قيمة ETag للصفحة الرئيسية في المتجر، ثم يطلب الصفحة مرة بقيمة قديمة ومرة بالقيمة الحالية.

    ::example not-modified

    مع القيمة القديمة تصل الصفحة كاملة، ومع الحالية تصل الحالة `304` وحجم المحتوى صفر. فإعادة التحقق توفّر نقل المحتوى ولا توفّر الرحلة، ولا يوفّرهما معًا إلا نسخة صالحة.

    وهذه فائدة `no-cache`. فإذا اجتمع مع ETag حصلت على صفحة يظهر فيها كل إصدار فورًا، ولا يُعاد تنزيلها ما دامت لم تتغير.
mistake:
  en: Deriving the ETag from something that differs between servers, such as the time at which a file was copied. Behind a load balancer, revalidation then often fails. Derive it from the content.
  ar: اشتقاق ETag من شيء يختلف بين الخوادم، كوقت نسخ الملف، فتفشل إعادة التحقق كثيرًا خلف الـ load balancer. اشتقّه من المحتوى.
slides:
  - picture: revalidate
    say:
      en: An **ETag** changes whenever the content does. A cache sends it back to ask whether its stale copy is still right.
      ar: 'يتغير **ETag** كلما تغيّر المحتوى. ويعيده الـ cache ليسأل: هل ما زالت نسخته المنتهية صحيحة؟'
  - example: not-modified
    title: { en: 304 has no body, ar: الرد 304 بلا محتوى }
    say:
      en: '**Revalidation** saves the transfer, but not the round trip. Only a fresh copy saves both.'
      ar: توفّر **إعادة التحقق** نقل المحتوى، لا رحلة الذهاب والإياب. والنسخة الصالحة وحدها توفّر الاثنين.
notes:
  en: Point out that the ETag comes from app-1 and is checked by app-2. Ask why that works. The shop computes it from the content, so every server arrives at the same value.
  ar: نبّه إلى أن قيمة ETag أُخذت من الخادم الأول وفحصها الخادم الثاني، واسأل لماذا نجح ذلك. لأن المتجر يحسبها من المحتوى، فتصل كل الخوادم إلى القيمة نفسها.
pictures:
  revalidate:
    caption:
      en: A 304 response renews the copy without sending it again.
      ar: الرد 304 يجدّد صلاحية النسخة دون إرسالها من جديد.
    sequence:
      actors: { c: cache, o: { en: Origin, ar: المصدر } }
      steps:
        - { from: c, to: o, say: GET /index.html }
        - { from: o, to: c, say: '200, ETag: "a1"', dashed: true }
        - { at: c, say: { en: the copy becomes stale, ar: تنتهي مدة النسخة }, tone: warn }
        - { from: c, to: o, say: 'If-None-Match: "a1"' }
        - { from: o, to: c, say: 304 Not Modified, dashed: true, tone: good }
examples:
  not-modified:
    shell: |
      current=$(curl -si http://{{app-1}}/index.html | tr -d '\r' | sed -n 's/^etag: //p')
      for etag in '"outdated"' "$current"; do
        echo "If-None-Match: $etag"
        curl -s -o /dev/null -w '  status %{http_code}, %{size_download} bytes\n' \
          -H "If-None-Match: $etag" http://{{app-2}}/index.html
      done
    expect: ['status 200, [1-9]\d+ bytes', 'status 304, 0 bytes']
