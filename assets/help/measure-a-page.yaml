chapter: edge
order: 4
screens: ['edge?tab=vitals']
title:
  en: Measure how fast a page is
  ar: قياس سرعة صفحة
when:
  en: Before and after a change to the site. These are lab measurements, so compare only results from the same machine.
  ar: قبل تغيير الموقع وبعده. الأرقام أرقام مختبر، فلا تقارن إلا ما قيس على جهاز واحد.
steps:
  - en: Under **Readiness**, **Web site**, open **Web Vitals**. Choose the **Page**, and **Desktop** or **Phone**. Press **Measure**.
    ar: من **الجاهزية** ثم **الموقع** افتح **Web Vitals**. اختر **الصفحة**، ثم **حاسوب** أو **هاتف**. اضغط **قياس**.
    go: '#/edge?tab=vitals'
  - en: Read **What to change**. It names the element or file behind each metric that is not rated good.
    ar: اقرأ **ما ينبغي تغييره**. تجد فيه العنصر أو الملف وراء كل رقم غير جيد.
  - en: Measure again after the change, and compare under **Over time**.
    ar: أعد القياس بعد التغيير، وقارن في **عبر الزمن**.
commands:
  - run: marsad vitals measure --device phone
    en: Measures the home page on a simulated slow phone.
    ar: يقيس الصفحة الرئيسية كما يراها هاتف بطيء.
  - run: marsad vitals history
    en: Lists all measurements.
    ar: يعرض كل القياسات.
trouble:
  - en: Marsad finds no browser. Install Chrome, Chromium or Edge, or set `MARSAD_CHROMIUM` to its path.
    ar: لا يجد مرصد متصفحًا. ثبّت Chrome أو Chromium أو Edge، أو اذكر برنامجه في `MARSAD_CHROMIUM`.
  - en: The results vary widely. Something else is loading this machine or its network.
    ar: المدى واسع. هناك ما يشغل هذا الجهاز أو شبكته.
more: [docs/web/edge.md]
keywords: [Web Vitals, LCP, CLS, INP]
